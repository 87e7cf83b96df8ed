/** Integrated storage: one method of `vault.raft` per request. Multi-step procedures are in `lifecycle`. */
export { AutopilotApi } from './autopilot.ts';
export { Raft } from './raft.ts';
export type {
  AutopilotConfiguration,
  AutopilotServer,
  AutopilotState,
  AutopilotUpdate,
  RaftConfiguration,
  RaftJoinRequest,
  RaftRoutes,
  RaftServer,
} from './routes.ts';
