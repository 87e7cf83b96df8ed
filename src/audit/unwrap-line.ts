/** A line of the server's output, or a part of one, as a container runtime recorded it. */
export interface LinePart {
  readonly stream: string;
  readonly text: string;
  readonly isLast: boolean;
}

/** Returns `undefined` for invalid JSON. The parser's error is dropped because it would quote the line. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Parses a JSON object, and returns `undefined` for anything else. */
export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  if (text[0] !== '{') return undefined;
  const value = tryParseJson(text) as { request?: { operation?: unknown; path?: unknown } } | undefined;
  // Servers omit the empty path of a request for `/v1/`.
  if (value?.request?.operation) value.request.path ??= '';
  return value;
}

/** Extracts the text from a Docker log record. Docker splits long lines into several records. */
export function partOfDockerRecord({ log, stream }: Readonly<Record<string, unknown>>): LinePart | undefined {
  if (typeof log !== 'string') return undefined;
  // Log shippers keep Docker's fields but strip the newline. Docker splits at 16 KiB, so a part that is not
  // the last one has at least 4,096 characters.
  const isLast = log.length < 4096 || log.endsWith('\n');
  return { stream: stream === 'stderr' ? stream : 'stdout', text: log, isLast };
}

/** Extracts the text from a line of the log files that containerd and CRI-O write for Kubernetes. */
export function partOfCriLine(line: string): LinePart | undefined {
  const [head, stream = '', tag] = /^\d{4}-\S+ (stdout|stderr) ([PF]) /.exec(line) ?? [];
  if (head === undefined) return undefined;
  return { stream, text: line.slice(head.length).replace(/\r$/, ''), isLast: tag === 'F' };
}
