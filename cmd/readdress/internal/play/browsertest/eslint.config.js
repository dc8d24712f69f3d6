import js from '@eslint/js';

const htmlSinks = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe', 'srcdoc'];

export default [
  js.configs.recommended,
  {
    rules: {
      'eqeqeq': 'error',
      'no-eval': 'error',
      'no-restricted-properties': ['error', ...htmlSinks.map((property) => ({ property, message: 'Build elements with dom.js.' }))],
      'no-shadow': 'error',
      'no-undef': 'off', // the type checker knows the browser's globals
      'no-unused-vars': ['error', { argsIgnorePattern: '^_' }],
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
];
