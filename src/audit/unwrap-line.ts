/** What a container runtime wrote: a line of the server, or a part of one. */
export interface LinePart {
  readonly stream: string;
  readonly text: string;
  readonly isLast: boolean;
}

/** `undefined` for anything but JSON. The parser's error would quote the line. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** `undefined` for anything but a JSON object. */
export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  if (text[0] !== '{') return undefined;
  const value = tryParseJson(text) as { request?: { operation?: unknown; path?: unknown } } | undefined;
  // Servers leave out the empty path of a request for `/v1/`.
  if (value?.request?.operation) value.request.path ??= '';
  return value;
}

/** The text in a record of Docker, which cuts long lines into parts. */
export function partOfDockerRecord({ log, stream }: Readonly<Record<string, unknown>>): LinePart | undefined {
  if (typeof log !== 'string') return undefined;
  // Shippers keep Docker's fields, but take the newline away. A part has 16 KiB, so at least this many characters.
  const isLast = log.length < 4096 || log.endsWith('\n');
  return { stream: stream === 'stderr' ? stream : 'stdout', text: log, isLast };
}

/** The same for the files that containerd and CRI-O write for Kubernetes. */
export function partOfCriLine(line: string): LinePart | undefined {
  const [head, stream = '', tag] = /^\d{4}-\S+ (stdout|stderr) ([PF]) /.exec(line) ?? [];
  if (head === undefined) return undefined;
  return { stream, text: line.slice(head.length).replace(/\r$/, ''), isLast: tag === 'F' };
}
