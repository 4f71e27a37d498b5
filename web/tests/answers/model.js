// A made-up language model: the same seed writes the same text.

const WORDS = [
  " the", " answer", " of", " a", " model", " is", " written", " word", " by", " word", ",", ".", "\n", "\n\n", "\r\n", "  ", "\t- ", " «é»",
  " 答え", "。", " الجواب", " שלום", " ответ", " e\u0301", " \"quoted\"", " \\", " `code`", " <b>", "data: ", "\u2028", "\0", "\ufeff", "",
  " 👍🏽", " 👩‍👩‍👧", " 𝄞",
];

/** Numbers from 0 to 1. @param {number} seed */
export function randomness(seed) {
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let x = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    x = (x + Math.imul(x ^ (x >>> 7), 61 | x)) ^ x;
    return ((x ^ (x >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Pieces of text as a model gives them out; some end in the middle of an emoji. @param {number} seed @param {number} count */
export function write(seed, count) {
  const random = randomness(seed);
  const pieces = [];
  while (pieces.length < count) {
    const word = WORDS[Math.floor(random() * WORDS.length)];
    const cut = word.search(/[\ud800-\udbff]/) + 1;
    if (cut) pieces.push(word.slice(0, cut), word.slice(cut));
    else pieces.push(word);
  }
  return pieces;
}
