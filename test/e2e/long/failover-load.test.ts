import { describeLoads } from '../failover/servers/describe-loads.ts';

describeLoads('a slow or busy cluster');
