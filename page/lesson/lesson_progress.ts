// lesson_progress.ts - finds what the student has done in a lesson.
import type { NamedText } from "../runtime/embedded";
import { checksumOf, type ScheduleSetup } from "../ui/address";
import { parseLesson } from "../ui/lesson_file";
import { type Progress, work } from "../ui/work";

export type LessonSource = NamedText & Partial<Pick<ScheduleSetup, "algorithms" | "options">>;

/** Its setup is the lesson as it was handed out. */
export function noProgress({ text, algorithms, options = [] }: LessonSource): Progress {
  const lesson = parseLesson(text);
  const setup = { text, algorithms: algorithms?.length ? algorithms : lesson.algorithms, options, index: 0 };
  return { stage: lesson.question ? "Predict" : "Try", choice: -1, isFinished: false, setup };
}

const keyOf = (source: LessonSource) => checksumOf(JSON.stringify(noProgress(source).setup));

export function progressOf(source: LessonSource): Progress {
  return (work.lessons[keyOf(source)] ??= noProgress(source));
}

export function resetProgress(source: LessonSource): Progress {
  return (work.lessons[keyOf(source)] = noProgress(source));
}

export function isBegun(source: LessonSource): boolean {
  const progress = work.lessons[keyOf(source)];
  return progress !== undefined && JSON.stringify(progress) !== JSON.stringify(noProgress(source));
}
