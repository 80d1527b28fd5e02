/* Numbers, sizes and times as people read them. */

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const TIME_UNITS = [['d', 86_400], ['h', 3600], ['min', 60], ['s', 1]];

export const whole = number => Math.round(number).toLocaleString();

/** Writes three significant digits, so that the ticks 0.5 and 1 of an axis differ. */
export function rounded(number) {
  return number >= 1000 ? whole(number) : number.toLocaleString(undefined, {maximumSignificantDigits: 3});
}

/** Writes a number with its noun: "1 key", "2 keys". */
export const counted = (number, noun) => `${whole(number)} ${noun}${number === 1 ? '' : 's'}`;

export function size(bytes) {
  const power = Math.min(SIZE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const amount = bytes / 1024 ** power;
  return `${amount.toFixed(power && amount < 10 ? 1 : 0)} ${SIZE_UNITS[power]}`;
}

export function localTime(time) {
  return new Date(time).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'medium'});
}

export const timeOfDay = time => new Date(time).toLocaleTimeString();

/** Writes a time as the value of an input of the type `datetime-local`. */
export function inputTime(time) {
  const date = new Date(time);
  return new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

/** Writes seconds in their largest unit and the next one: "3 d 4 h". */
export function duration(seconds) {
  let rest = Math.max(0, Math.round(seconds));
  const parts = TIME_UNITS.map(([unit, length]) => {
    const amount = Math.floor(rest / length);
    rest %= length;
    return amount ? `${amount} ${unit}` : '';
  });
  const largest = parts.findIndex(part => part);
  return largest < 0 ? '0 s' : parts.slice(largest, largest + 2).join(' ').trim();
}

/** Returns the seconds of a duration as the server writes it, such as PT168H. */
export function secondsOf(iso) {
  const amount = unit => Number(iso.match(`([0-9.]+)${unit}`)?.[1] ?? 0);
  return amount('H') * 3600 + amount('M') * 60 + amount('S');
}

export const secondsSince = time => (Date.now() - new Date(time)) / 1000;

/** Writes "5 min ago" or "in 5 min". */
export function relativeTime(time) {
  const seconds = secondsSince(time);
  if (Math.abs(seconds) < 1) {
    return 'just now';
  }
  return seconds > 0 ? `${duration(seconds)} ago` : `in ${duration(-seconds)}`;
}

/** Writes a constant of the API, such as SYNC_ON_COMMIT, as "Sync on commit". */
export const sentenceCase = name => name[0].toUpperCase() + name.slice(1).toLowerCase().replaceAll('_', ' ');
