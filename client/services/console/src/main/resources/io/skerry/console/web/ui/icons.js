import { html } from '../lib/html.js';

const CIRCLE = 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0';

// Strokes on a 24 by 24 grid.
const PATHS = {
  alert: 'M12 4l9 16H3zM12 10v4M12 17v.1',
  camera: 'M3 8h4l2-3h6l2 3h4v11H3zM9 13a3 3 0 1 0 6 0 3 3 0 1 0-6 0',
  check: 'M5 13l4 4L19 7',
  chevron: 'M9 6l6 6-6 6',
  clock: `${CIRCLE}M12 7v5l3 2`,
  close: 'M6 6l12 12M18 6L6 18',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  disk: 'M3 14l3-9h12l3 9v5H3zM3 14h18M17 16.5v.1',
  download: 'M12 4v11M7 11l5 5 5-5M4 20h16',
  edit: 'M4 20l1-5L16 4l4 4L9 19zM13 7l4 4',
  file: 'M6 3h8l5 5v13H6zM14 3v5h5',
  folder: 'M3 5h6l2 3h10v11H3z',
  info: `${CIRCLE}M12 11v5M12 8v.1`,
  layers: 'M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5',
  link: 'M10 7H8a5 5 0 0 0 0 10h2M14 7h2a5 5 0 0 1 0 10h-2M9 12h6',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  logout: 'M10 4H4v16h6M10 12h11M17 8l4 4-4 4',
  moon: 'M20 14A8.2 8.2 0 1 1 10 4a7.2 7.2 0 0 0 10 10',
  ok: `${CIRCLE}M8 12l3 3 5-6`,
  more: 'M12 5v.1M12 12v.1M12 19v.1M11.5 5h1M11.5 12h1M11.5 19h1',
  move: 'M3 5h6l2 3h10v11H3zM8 13.5h8M13 10.5l3 3-3 3',
  overview: 'M4 4h6v9H4zM14 4h6v4h-6zM4 17h6v3H4zM14 12h6v8h-6z',
  pause: 'M8 5v14M16 5v14',
  play: 'M7 5l12 7-12 7z',
  plus: 'M12 5v14M5 12h14',
  refresh: 'M20 4v5h-5M19.5 9a8 8 0 1 0 0 6',
  restore: 'M4 4v5h5M4.5 9a8 8 0 1 1 0 6',
  search: 'M4 11a7 7 0 1 0 14 0 7 7 0 1 0-14 0M16 16l5 5',
  server: 'M3 4h18v6H3zM3 14h18v6H3zM7 7v.1M7 17v.1',
  sun: 'M8 12a4 4 0 1 0 8 0 4 4 0 1 0-8 0M12 2v2M12 20v2M2 12h2M20 12h2M5 5l1 1M18 18l1 1M5 19l1-1M18 6l1-1',
  sync: 'M4 8h16M16 4l4 4-4 4M20 16H4M8 12l-4 4 4 4',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  upload: 'M12 16V5M7 9l5-5 5 5M4 20h16',
  user: 'M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M5 21a7 6 0 0 1 14 0',
  user: 'M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M5 21a7 6 0 0 1 14 0',
  users: 'M6 8a3 3 0 1 0 6 0 3 3 0 1 0-6 0M3 20a6 5.5 0 0 1 12 0M16 5a3 3 0 0 1 0 6M18 15q3 1.5 3 5',
};

export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
