/** Prints a warning that has no report or listener to go to. Programs capture it by replacing `console.warn`. */
export function printWarning(message: string): void {
  console.warn(message);
}
