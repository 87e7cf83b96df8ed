import { secret } from '../lib/vault';

export default async function Page() {
  // Use the password here. What you render, or pass to a client component, goes to the browser.
  const { user } = await secret<{ user: string; password: string }>('app/db');
  return <p>{`The database user is ${user}.`}</p>;
}
