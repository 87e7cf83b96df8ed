import {
  auditCluster,
  type ClusterSurvey,
  type Finding,
  listBackups,
  surveyCluster,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome, readJson, tokenHint } from './command.ts';
import { describe, paint, table } from './print.ts';

export const doctor: Command = {
  usage: `doctor          what is wrong, and how to fix it
                  --rules FILE    JSON with options of auditCluster
                  --backups DIR   also checks the age of the backups there
                  --tokens        also looks up tokens and secret IDs`,
  flags: { rules: 'string', backups: 'string', tokens: 'boolean' },
  run,
};

/** Findings name the options of the functions. Whoever runs this program needs its flags. */
const flagsForOptions: readonly (readonly [RegExp, string])[] = [
  [/the result of listBackups as "backups"/g, 'their folder with --backups'],
  [/\blookUpTokens\b/g, '--tokens'],
  [/\btimeoutMs\b/g, '--timeout'],
  [/\bin "nodes"/g, 'given with --node'],
  [/\bplanRecovery\(survey\)/g, '"07-operator.ts status"'],
  [/\btakeBackup\b/g, '"07-operator.ts backup"'],
  [/\brekeyCluster\b/g, '"07-operator.ts rekey"'],
  [/"?\b(lastDrillAt|adminPolicies|expectedMembers)\b"?/g, '"$1" in the file of --rules'],
];

export function withFlags(line: string): string {
  return flagsForOptions.reduce((text, [option, flag]) => text.replace(option, flag), line);
}

/** A misspelt rule would be dropped, and its check could pass. */
function readRules(path: string): object {
  const rules = readJson(path);
  const known = ['adminPolicies', 'expectedMembers', 'ignore', 'lastDrillAt', 'limits'];
  if (Object(rules) !== rules || Object.keys(rules).some(key => !known.includes(key)))
    throw new Error(`${path} must be an object with no other keys than ${known.join(', ')}`);
  return rules;
}

/**
 * A Vault standby never reports its configuration, host or log level. If a check lacks nothing else, no flag or
 * permission can complete it, so it is left to the operator like every other check for which no API has the data.
 */
function withManualStandbys(finding: Finding, { nodes }: ClusterSurvey): Finding {
  const unreported = nodes
    .filter(({ product, state }) => product === 'vault' && state === 'standby')
    .flatMap(({ id, address, settings: { value } }) =>
      [value?.config.unseen, value?.host.unseen]
        .filter(unseen => unseen?.code === 'UNSUPPORTED_BY_SERVER')
        .concat(value?.logLevels.unseen)
        .flatMap(unseen => (unseen ? `${id ?? address}: ${unseen.reason}` : [])),
    );
  const lacksOnlyStandbys = finding.evidence.every(line => unreported.some(gap => line.endsWith(` ${gap}`)));
  if (finding.result !== 'unknown' || !lacksOnlyStandbys) return finding;
  const task = `the leader passes; check on each standby: ${finding.title}`;
  return { ...finding, result: 'manual', evidence: [task, ...finding.evidence] };
}

async function run({ connect, timeoutMs, signal, has, value }: Context): Promise<Outcome> {
  const vault = await connect();
  const [rules, backups] = [value('rules'), value('backups')];
  const options = {
    ...(rules && readRules(rules)),
    ...(backups && { backups: await listBackups(backupFolder(backups)) }),
  };
  const survey = await surveyCluster(vault, { timeoutMs, signal, lookUpTokens: has('tokens') });
  const findings = auditCluster(survey, options).map(finding => withManualStandbys(finding, survey));
  const having = (result: string) =>
    findings.filter(one => (one.ignored ? 'ignored' : one.result) === result);
  const worst = having('fail')[0]?.severity;
  const gaps = survey.unseen.filter(({ code }) => code !== 'UNSUPPORTED_BY_SERVER');
  // "fine" needs a result for every check that is neither ignored nor manual.
  const withoutFailures = having('unknown').length > 0 ? 'unknown' : 'fine';
  const lesser = gaps.length > 0 ? 'unknown' : worst === 'medium' ? 'warning' : withoutFailures;
  const verdict = worst === 'critical' || worst === 'high' ? worst : lesser;
  const counts = ['fail', 'unknown', 'manual', 'ignored', 'pass'].map(one => `${having(one).length} ${one}`);
  const unresolved = [...having('unknown'), ...having('manual')].map(one => [
    one.id,
    one.result,
    one.evidence[0],
  ]);
  const denied = gaps.filter(({ code }) => code === 'PERMISSION_DENIED').length;
  const unnamed = (survey.members.value?.length ?? 0) - survey.nodes.length;
  const lines = [
    `Verdict: ${paint(verdict)} (${counts.join(', ')})`,
    ...having('pass').flatMap(({ id, evidence }) => evidence.map(line => `${id}: ${line}`)),
    ...(denied > 0 ? [`Denied reads: ${denied}. ${tokenHint}`] : []),
    ...(unnamed > 0 ? [`Members not queried: ${unnamed}. Name every node with --node.`] : []),
    ...having('fail').flatMap(describe),
    '',
    ...table(['OPEN', 'RESULT', 'WHY'], unresolved),
  ];
  return {
    code: exit[verdict === 'high' ? 'critical' : verdict],
    data: findings,
    lines: lines.map(withFlags),
  };
}
