const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const TIME_UNITS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1000], ['ms', 1]];
const DATE_TIME = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

const rounded = (value) => Number(value.toFixed(value < 100 ? 1 : 0));

export function bytes(value) {
  const power = value < 1 ? 0 : Math.floor(Math.log2(value) / 10);
  return `${rounded(value / 1024 ** power)} ${BYTE_UNITS[power]}`;
}

export const count = (value) => value.toLocaleString('en');

export const plural = (value, one, many = `${one}s`) => `${count(value)} ${value === 1 ? one : many}`;

export const percent = (part, whole) => `${whole ? Math.round((100 * part) / whole) : 0}%`;

export function duration(millis, round = rounded) {
  const [unit, size] = TIME_UNITS.find(([, size]) => millis >= size) ?? TIME_UNITS.at(-1);
  return `${round(millis / size)} ${unit}`;
}

export const dateTime = (time) => DATE_TIME.format(new Date(time));

export function relativeTime(time) {
  const age = Date.now() - new Date(time);
  if (Math.abs(age) < 5000) return 'just now';
  return age > 0 ? `${duration(age, Math.floor)} ago` : `in ${duration(-age, Math.round)}`;
}

export const capitalize = (text) => text.charAt(0).toUpperCase() + text.slice(1);
