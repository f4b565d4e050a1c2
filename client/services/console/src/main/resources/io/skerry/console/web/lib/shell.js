/** @param {string} text */
const octal = (text) =>
  [...new TextEncoder().encode(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/**
 * Escapes every character that a shell of any system interprets; see ShellCommand.java.
 *
 * @param {string} value
 */
const quote = (value) =>
  (/^[\w./:][\w./:@+=,-]*$/.test(value) ? value : `$'${value.replace(/[^\w./: -]+/gu, octal)}'`);

/**
 * A template tag for commands that are shown for copying. No value may start a word with a dash.
 *
 * @param {TemplateStringsArray} text
 * @param {...(string | number)} values
 */
export const shell = (text, ...values) => String.raw({ raw: text }, ...values.map((value) => quote(String(value))));
