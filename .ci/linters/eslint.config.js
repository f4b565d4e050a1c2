import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import globals from 'globals';

const IMPORT = ':matches(ImportDeclaration, ImportExpression, ExportAllDeclaration, ExportNamedDeclaration)';

export default defineConfig(js.configs.recommended, {
  languageOptions: { globals: globals.browser },
  rules: {
    eqeqeq: ['error', 'smart'],
    'no-var': 'error',
    'prefer-const': 'error',
    // tsc would find the file without its extension.
    'no-restricted-syntax': ['error', {
      selector: `${IMPORT} > Literal.source[value=/^\\./]:not([value=/\\.js$/])`,
      message: 'Browsers need the full file name, with .js.',
    }],
  },
});
