import { auditCluster, listBackups, surveyCluster } from '@org/vault-lifecycle/lifecycle';
import { backupFolder } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome, readJson, tokenHint } from './command.ts';
import { describe, table } from './print.ts';

export const doctor: Command = {
  usage: `doctor          what is wrong, and how to fix it
                  --rules FILE    JSON with the options of auditCluster
                  --backups DIR   also checks the age of the backups there
                  --tokens        also looks up every token`,
  flags: { rules: 'string', backups: 'string', tokens: 'boolean' },
  run,
};

async function run({ vault, timeoutMs, signal, has, value }: Context): Promise<Outcome> {
  const [rules, backups] = [value('rules'), value('backups')];
  const options = {
    ...(rules && readJson(rules)),
    ...(backups && { backups: await listBackups(backupFolder(backups)) }),
  };
  const survey = await surveyCluster(vault, { timeoutMs, signal, lookUpTokens: has('tokens') });
  const findings = auditCluster(survey, options);
  const having = (result: string) =>
    findings.filter(one => (one.ignored ? 'ignored' : one.result) === result);
  const worst = having('fail')[0]?.severity;
  const gaps = survey.unseen.filter(({ code }) => code !== 'UNSUPPORTED_BY_SERVER');
  const lesser = gaps.length > 0 ? exit.unknown : worst === 'medium' ? exit.warning : exit.fine;
  const results = ['fail', 'unknown', 'manual', 'ignored', 'pass'];
  const open = [...having('unknown'), ...having('manual')].map(one => [one.id, one.result, one.evidence[0]]);
  const denied = gaps.filter(({ code }) => code === 'PERMISSION_DENIED').length;
  return {
    code: worst === 'critical' || worst === 'high' ? exit.critical : lesser,
    data: findings,
    lines: [
      ...having('fail').flatMap(describe),
      '',
      ...table(['OPEN', 'RESULT', 'WHY'], open),
      '',
      results.map(result => `${having(result).length} ${result}`).join(', '),
      ...(denied > 0 ? [`Denied reads: ${denied}. ${tokenHint}`] : []),
    ],
  };
}
