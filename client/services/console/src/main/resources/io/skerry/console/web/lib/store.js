import { useLayoutEffect, useState } from 'preact/hooks';

/** Creates state that lives outside the component tree. The `use` hook renders its component on every change. */
export function createStore(value) {
  const listeners = new Set();
  return {
    get: () => value,
    set(next) {
      value = next;
      listeners.forEach((listener) => listener({}));
    },
    use() {
      const [, rerender] = useState();
      useLayoutEffect(() => {
        listeners.add(rerender);
        return () => listeners.delete(rerender);
      }, []);
      return value;
    },
  };
}
