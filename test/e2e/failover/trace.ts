import type { HttpEvent } from '../../../src/index.ts';
import type { Roles } from './deployments.ts';
import type { Timeline } from './timeline.ts';

const maxLines = 60;

/** What one caller has observed, for the report of a failed test. Nodes are named by their role before the failure. */
export class Trace {
  readonly title: string;
  readonly #timeline: Timeline;
  readonly #roles: Roles;
  readonly #lines: { readonly atMs: number; readonly text: string; count: number }[] = [];

  constructor(title: string, timeline: Timeline, roles: Roles) {
    this.title = title;
    this.#timeline = timeline;
    this.#roles = roles;
  }

  readonly note = (text: string): void => {
    const last = this.#lines.at(-1);
    if (last?.text === text) last.count++;
    else this.#lines.push({ atMs: this.#timeline.nowMs(), text, count: 1 });
  };

  readonly onEvent = (event: HttpEvent): void => {
    if (event.type === 'redirect') this.note(`${event.route}: ${event.from} redirects to ${event.to}`);
    if (event.type !== 'response' && event.type !== 'failure') return;
    const result = event.type === 'response' ? event.status : event.code;
    const took = event.durationMs < 500 ? '' : ` after ${Math.round(event.durationMs)} ms`;
    this.note(`${event.route}: ${event.node} ${result}${took}`);
  };

  toString(): string {
    const lines = this.#lines.map(
      ({ atMs, text, count }) =>
        `${atMs.toFixed(0).padStart(7)} ${text}${count > 1 ? ` (${count} times)` : ''}`,
    );
    if (lines.length > maxLines) lines.splice(maxLines - 20, lines.length - maxLines, '    ...');
    let text = lines.join('\n');
    for (const [role, { address, otherName }] of Object.entries(this.#roles))
      text = text.replaceAll(address, role).replaceAll(otherName, `${role} (other name)`);
    return `${this.title}; failure at 0 ms, leader at ${Math.round(this.#timeline.leaderMs)} ms\n${text}`;
  }
}
