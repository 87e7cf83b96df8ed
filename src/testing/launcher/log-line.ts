export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error';

const order: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error'];

/** Writes log lines to standard error, in the servers' format. */
export class ServerLog {
  readonly #write: (text: string) => void;
  readonly #least: number;
  readonly #json: boolean;

  constructor(write: (text: string) => void, least: LogLevel, json: boolean) {
    this.#write = write;
    this.#least = order.indexOf(least);
    this.#json = json;
  }

  /** `text` may start with a part of the server: `core: vault is unsealed`. */
  line(level: LogLevel, text: string): void {
    if (order.indexOf(level) < this.#least) return;
    const time = new Date().toISOString();
    if (!this.#json) {
      this.#write(`${time} ${`[${level.toUpperCase()}]`.padEnd(7)} ${text}\n`);
      return;
    }
    const [, module, message] = /^([\w.-]+): (.*)$/s.exec(text) ?? [];
    const entry = {
      '@level': level,
      '@message': message ?? text,
      ...(module !== undefined && { '@module': module }),
      '@timestamp': time,
    };
    this.#write(`${JSON.stringify(entry)}\n`);
  }
}
