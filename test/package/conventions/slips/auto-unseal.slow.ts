import { describeSlips } from './describe-slips.ts';

describeSlips('awskms');
