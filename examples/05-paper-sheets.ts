/**
 * Turns the letters of `holderFiles` into sheets for a printer. The QR code has the encrypted share, so the
 * printer and whoever finds the paper learn nothing. 05-key-ceremony.ts uses it. Needs `npm install qr`.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import encodeQR from 'qr';

/** Writes `key-share-NAME.html` beside each holder's letter, and returns the paths. */
export function writeSheets(folder: string): string[] {
  const letters = readdirSync(folder).filter(file => /^key-share-.+\.(?:txt|asc)$/.test(file));
  return letters.map(file => {
    const { name, ext } = parse(file);
    const path = join(folder, `${name}.html`);
    const letter = readFileSync(join(folder, file), 'utf8');
    writeFileSync(path, sheetOf(letter, ext === '.asc' ? file : `${name}.age`), { mode: 0o600 });
    return path;
  });
}

/** @param file - the file that the letter tells its holder to decrypt. */
function sheetOf(letter: string, file: string): string {
  const start = letter.lastIndexOf('-----BEGIN');
  const [title = '', ...text] = letter.slice(0, start).split('\n');
  const envelope = letter.slice(start).trim();
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>${escapeHtml(title)}</title>
<style>
  @page { margin: 15mm }
  body { max-width: 180mm; margin: auto; font: 10pt sans-serif; color: black; background: white }
  h1 { font-size: 15pt }
  p, pre { white-space: pre-wrap }
  p { font-size: 8.5pt }
  svg { display: block; width: 85mm; shape-rendering: crispEdges }
</style>
<h1>${escapeHtml(title)}</h1>
<p>${escapeHtml(text.join('\n').trim())}</p>
${encodeQR(envelope, 'svg', { ecc: 'quartile', border: 4 })}
<p>The code has the text below. To get your file back, scan this page and run
  <code>zbarimg --quiet --raw scan.png &gt; ${escapeHtml(file)}</code></p>
<pre>${escapeHtml(envelope)}</pre>
</html>
`;
}

function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
