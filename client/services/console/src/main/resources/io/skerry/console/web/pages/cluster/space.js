// A `space` is a disk, a storage node or the result of `totalSpace`.
import { bytes } from '../../lib/format.js';
import { html } from '../../lib/html.js';
import { Meter } from '../../ui/components.js';
import { stored, used, usedByOthers } from './model.js';

export const describeSpace = (space) =>
  stored(space) === undefined
    ? `${bytes(space.freeBytes)} of ${bytes(space.capacityBytes)} free`
    : `Skerry uses ${bytes(stored(space))} of ${bytes(space.capacityBytes)}`;

export const SpaceMeter = ({ space, label }) =>
  html`<${Meter} label=${label} value=${used(space)} other=${usedByOthers(space)} max=${space.capacityBytes} />`;
