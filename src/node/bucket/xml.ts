// Minimal XML support for S3 responses, in which no element contains another element of the same name.

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** Returns the XML inside each complete element of this name. */
export function elementsOf(xml: string, name: string): string[] {
  const start = new RegExp(`<${name}(?:\\s[^<>]*)?>`);
  return xml
    .split(`</${name}>`)
    .slice(0, -1)
    .flatMap(chunk => chunk.split(start).slice(1).slice(-1));
}

/** Returns the text of the first element of this name. */
export function textOf(xml: string, name: string): string | undefined {
  return elementsOf(xml, name)[0]?.replace(
    /&(?:(amp|lt|gt|quot|apos)|#(\d{1,6}|x[\da-fA-F]{1,5}));/g,
    (_, entity = '', code) => entities[entity] ?? String.fromCodePoint(Number(`0${code}`)),
  );
}

/** Writes an element that contains text. */
export function element(name: string, text: string | number): string {
  return `<${name}>${String(text).replace(/[&<>]/g, character => `&#${character.charCodeAt(0)};`)}</${name}>`;
}
