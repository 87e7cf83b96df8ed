import { InvalidInputError } from '../core/errors.ts';

/** Rejects the form of an `EventEmitter`, `onEvent('renewed', listener)`, whose listener would never be called. */
export function checkListener<Listener>(listener: Listener): Listener {
  if (listener && typeof listener !== 'function')
    throw new InvalidInputError(
      'listener',
      'must be a function; it gets every event, as in onEvent(event => …)',
    );
  return listener;
}
