// worker.ts - the script of a web worker. Its first message is the module, and each further message is a job or a call.
import { type Call, Instance, replyTo } from "./instance";
import { type Job, runJob } from "./runner";

onmessage = ({ data: module }: MessageEvent<WebAssembly.Module>) => {
  const instance = new Instance(module);
  onmessage = ({ data: job }: MessageEvent<Job | Call>) => {
    postMessage("entry" in job ? replyTo(instance, job) : runJob(instance, job));
  };
};
