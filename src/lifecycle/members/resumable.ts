import { asInterrupted } from '../../cluster/interrupted.ts';

export async function resumable<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw asInterrupted(error, what, 'run this again when the cause is fixed');
  }
}
