import type * as Http from 'node:http';

/**
 * Returns a function that gives `node:http` or `node:https` for the next request.
 *
 * @param onChange - Called if a mock has been installed or removed since the last request. An older connection would
 *   bypass the mock, and a connection that the mock has created would outlive it.
 */
export function httpModule(
  name: 'node:http' | 'node:https',
  onChange: () => void,
): () => Pick<typeof Http, 'Agent' | 'request'> {
  const Module = process.getBuiltinModule('node:module');
  const { Socket } = process.getBuiltinModule('node:net');
  const http = process.getBuiltinModule(name);
  let { request } = http;
  let { connect } = Socket.prototype;
  let { getBuiltinModule } = process;
  let required: unknown;
  return () => {
    // A tracer hooks into one of these two, and patches a module only when it is loaded through that hook.
    if (required !== Module.prototype.require || getBuiltinModule !== process.getBuiltinModule) {
      required = Module.prototype.require;
      ({ getBuiltinModule } = process);
      process.getBuiltinModule(name);
      // Any absolute path will do for a built-in module, and a CommonJS bundle has no `import.meta.url`.
      Module.createRequire('/')(name);
    }
    if (request !== http.request || connect !== Socket.prototype.connect) {
      ({ request } = http);
      ({ connect } = Socket.prototype);
      onChange();
    }
    return http;
  };
}
