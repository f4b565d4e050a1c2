import htm from 'htm';
import { h } from 'preact';

/** The template tag for markup. Interpolated values are always text, never HTML. */
export const html = htm.bind(h);
