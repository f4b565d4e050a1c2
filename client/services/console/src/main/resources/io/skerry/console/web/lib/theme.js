import { createStore } from './store.js';

const KEY = 'skerry.theme';
const systemDark = matchMedia('(prefers-color-scheme: dark)');

/** 'light' or 'dark'. Follows the system until the user chooses. */
export const theme = createStore();

function apply() {
  const name = localStorage.getItem(KEY) ?? (systemDark.matches ? 'dark' : 'light');
  document.documentElement.dataset.theme = name;
  theme.set(name);
}

export function toggleTheme() {
  localStorage.setItem(KEY, theme.get() === 'dark' ? 'light' : 'dark');
  apply();
}

systemDark.addEventListener('change', apply);
apply();
