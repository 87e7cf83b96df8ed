// A survey of 300 nodes on the fake: npx tsx bench/survey.ts
import { runPlain } from './run-plain.ts';

console.table(await runPlain('survey-program.ts'));
