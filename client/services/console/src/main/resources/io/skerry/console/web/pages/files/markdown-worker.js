// Parses Markdown, which can take minutes for crafted input. Workers have no import map.
import { lexer, walkTokens } from '/vendor/marked.js';

const MAX_TOKENS = 50_000;

// Short rows are padded, so a table with very many columns could exhaust the tab's memory.
const WIDE_TABLE = /(\|[^|\n]*){200}/;

onmessage = ({ data }) => {
  if (WIDE_TABLE.test(data)) return postMessage(null);
  try {
    const tokens = lexer(data);
    let count = 0;
    walkTokens(tokens, (token) => {
      count += 1 + (token.rows ? token.rows.length * token.header.length : 0);
    });
    return postMessage(count > MAX_TOKENS ? null : tokens);
  } catch {
    return postMessage(null); // nested too deeply
  }
};
