import ts from 'typescript';
import { checker, exported } from '../../test/package/public-api.ts';
import { type Call, calls } from './find-calls.ts';
import { isClass, isClient, isOptional, membersOf, parameterName, typeOf } from './members.ts';

/** A caller gets these from another call, so their name says more than their fields. */
const results = new Set(
  calls.map(({ signature }) => checker.getAwaitedType(signature.getReturnType())?.symbol?.name),
);
results.delete('__type');
results.delete(undefined);
// `fromEnv` returns these options, but callers also write them.
results.delete('VaultClientOptions');

/** Nearly every call takes these, so the page explains them once. */
const callOptions = new Set(
  membersOf(checker.getDeclaredTypeOfSymbol(exported.get('CallOptions')!.symbol)).map(
    ({ valueDeclaration }) => valueDeclaration,
  ),
);

/** The compiler computes these signatures from the first argument, with types that tell a reader nothing. */
const computed: readonly (readonly [name: RegExp, signature: string])[] = [
  [/^api$/, '(vault: VaultClient | Session, engine: EngineName, mount?: string | { mount? }): EngineApi'],
  [/^api\(/, '(path: string, fields?: object, options?: CallOptions): Promise<OperationAnswer>'],
  [
    /^vault\.request$/,
    '(route: string, call?: { params?, query?, body?, headers?, wrapTtl?, repeat?, … }): Promise<ReplyOf<Route>>',
  ],
];

export function renderSignature({ name, signature }: Call): string {
  const written = computed.find(([pattern]) => pattern.test(name));
  if (written !== undefined) return name + written[1];
  const call = `${name}(${signature.parameters.map(renderParameter).join(', ')})`;
  return name.startsWith('new ') ? call : `${call}: ${renderResult(signature.getReturnType())}`;
}

/** Shows through an alias that would hide whether to await the result or to iterate over it. */
function renderResult(type: ts.Type): string {
  const isAsync = type.getProperties().some(({ name }) => /^(?:then$|__@asyncIterator)/.test(name));
  if (!isAsync) return nameOf(type);
  const parts = type.isIntersection() ? type.types : [type];
  return parts.map(part => nameOf(part, ts.TypeFormatFlags.InTypeAlias)).join(' & ');
}

function renderParameter(parameter: ts.Symbol): string {
  const rest = (parameter.valueDeclaration as ts.ParameterDeclaration).dotDotDotToken ? '...' : '';
  const optional = isOptional(parameter) ? '?' : '';
  return `${rest}${parameterName(parameter)}${optional}: ${renderType(typeOf(parameter), 0)}`;
}

/** Writes out what a caller must build, down to the fields of an argument's fields. */
function renderType(declared: ts.Type, depth: number): string {
  const type = (declared.isTypeParameter() && checker.getBaseConstraintOfType(declared)) || declared;
  if (depth > 1) return nameOf(declared);
  if (checker.isArrayType(type)) {
    const element = renderType(checker.getTypeArguments(type as ts.TypeReference)[0]!, depth);
    const { name } = type.symbol;
    if (!/^(?:\w+|\{[^|]*\})$/.test(element)) return `${name}<${element}>`;
    return `${name === 'ReadonlyArray' ? 'readonly ' : ''}${element}[]`;
  }
  if (type.isUnion() && type.types.length <= 8) return renderUnion(type, depth);
  return isWritten(type) ? renderFields(type, depth) : nameOf(declared);
}

function renderUnion(union: ts.UnionType, depth: number): string {
  const variants = union.types.map(variant => {
    // Functions declare only the parts of a client or session that they use, under names that users do not know.
    if (isClient(variant)) return 'VaultClient';
    if (isClient(union) && variant.getProperty('vault')) return 'Session';
    if (variant.getProperty('reveal')) return 'Secret';
    const text = renderType(variant, depth);
    return text.startsWith('(') ? `(${text})` : text;
  });
  return [...new Set(variants)].join(' | ').replace('false | true', 'boolean');
}

/** Whether callers write this type as an object literal, unlike a handle, a schema or the result of a call. */
function isWritten(type: ts.Type): boolean {
  const members = type.isUnion() ? [] : membersOf(type);
  const isProvided =
    isClass(type.symbol) ||
    isClient(type) ||
    members.some(({ name }) => /^(?:~standard|ready|close)$/.test(name));
  if (members.length === 0 || isProvided) return false;
  return members.every(isOptional) || !results.has(type.symbol?.name);
}

function renderFields(type: ts.Type, depth: number): string {
  const all = membersOf(type).filter(
    field => (typeOf(field).flags & (ts.TypeFlags.Never | ts.TypeFlags.Undefined)) === 0,
  );
  const required = all.filter(field => !isOptional(field));
  const optional = all.filter(field => isOptional(field) && !callOptions.has(field.valueDeclaration));
  const fields = [
    ...required.map(field => `${field.name}: ${renderType(typeOf(field), depth + 1)}`),
    ...optional.map(({ name }) => `${name}?`),
  ];
  if (fields.length === 0) return nameOf(type);
  return `{ ${[...fields, ...(fields.length < all.length ? ['…'] : [])].join(', ')} }`;
}

function nameOf(type: ts.Type, flags = ts.TypeFormatFlags.None): string {
  const { NoTruncation, UseAliasDefinedOutsideCurrentScope, UseSingleQuotesForStringLiteralType } =
    ts.TypeFormatFlags;
  return checker
    .typeToString(
      type,
      undefined,
      flags | NoTruncation | UseAliasDefinedOutsideCurrentScope | UseSingleQuotesForStringLiteralType,
    )
    .replaceAll(/<ArrayBufferLike>|, void, undefined(?=>)|;(?= \})/g, '')
    .replaceAll('`', "'");
}
