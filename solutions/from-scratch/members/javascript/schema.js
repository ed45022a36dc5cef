// Checks the types in JSON from another node, as Go's decoder does.
// Once in the log, a bad entry would end the node, and again after every restart.

/** @typedef {(value: any) => boolean} Check */

const isInt = Number.isSafeInteger;

/** @type {Check} */
const isText = (value) => typeof value === "string";

/** @type {Check} Buffer.from alone would skip whatever it cannot read */
const isBase64 = (value) =>
  isText(value) && Buffer.from(value, "base64").toString("base64") === value;

/** @type {Check} */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/** @type {(check: Check) => Check} */
const optional = (check) => (value) => value === undefined || check(value);

/** @type {(check: Check) => Check} */
const listOf = (check) => (value) => Array.isArray(value) && value.every(check);

/** @type {(check: Check) => Check} */
const recordOf = (check) => (value) => isObject(value) && Object.values(value).every(check);

/** @type {(check: Check) => Check} a Map, as a list of pairs */
const pairsOf = (check) =>
  listOf((pair) => Array.isArray(pair) && isText(pair[0]) && check(pair[1]));

/** @type {(fields: Record<string, Check>) => Check} */
const objectOf = (fields) => (value) =>
  isObject(value) && Object.entries(fields).every(([name, check]) => check(value[name]));

const isItem = objectOf({ key: isText, value: isBase64, version: isInt });
const isSession = objectOf({
  Seq: isInt,
  Result: objectOf({ Status: isInt, Version: optional(isInt) }),
});

const isCommand = objectOf({
  Op: isText,
  Key: optional(isText),
  Value: optional(isText),
  IfVersion: optional(isInt),
  After: optional(isText),
  Limit: optional(isInt),
  Session: optional(isText),
  Seq: optional(isInt),
  Txn: optional(objectOf({ If: recordOf(isInt), Put: recordOf(isText), Delete: listOf(isText) })),
});

/** @type {Check} */
const isListOfMembers = (text) => {
  try {
    return listOf(isInt)(JSON.parse(text));
  } catch {
    return false;
  }
};

/** @type {Check} */
export const isEntry = (e) =>
  objectOf({ Index: isInt, Term: isInt, Command: isCommand })(e) &&
  (e.Command.Op !== "put" || optional(isBase64)(e.Command.Value)) &&
  (e.Command.Op !== "members" || isListOfMembers(e.Command.Value));

export const isSnapshot = objectOf({
  items: pairsOf(isItem),
  version: isInt,
  sessions: pairsOf(isSession),
  members: optional(listOf(isInt)),
});
