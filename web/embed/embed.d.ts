/** Types for the `<vsr-playground>` element, in the DOM and in JSX. */

export interface PlaygroundStatus {
  /** The simulator has loaded. */
  isRunning: boolean;
  isPlaying: boolean;
  /** Virtual time, in ticks of 10 ms. */
  tick: number;
  /** The current story card, where 0 is the title card. Null if there is no story. */
  step: number | null;
  /** The number of the last card. */
  steps: number;
  /** The title of the current card. */
  title: string;
  /** An invariant has been violated. */
  isViolated: boolean;
  /** The primary's id, or null while there is none. This and the following are missing if the embed is pinned to epoch 6 or earlier. */
  primary?: number | null;
  view?: number;
  /** The number of writes that clients have had a reply to. */
  acknowledged?: number | null;
  /** The number of acknowledged ops that are lost. Null once an invariant is violated. */
  lost?: number | null;
  /** The milliseconds that the latest reply took. Null before the first. */
  latency?: number | null;
}

/** Each is both an attribute and a property. Any other link key, such as `delay-mean`, works in the same way. */
export interface PlaygroundOptions {
  /** A share URL, or its part after `#`. */
  link: string;
  /** The id of a built-in story. */
  story: string;
  seed: string | number;
  replicas: string | number;
  clients: string | number;
  faults: string;
  /** Disabled rules, such as `M03-M08`. */
  mutations: string;
  /** The tick to open at, or a time such as `15s`. */
  at: string | number;
  /** Pins the run to the engine of this epoch. */
  epoch: string | number;
  /** `all`, `none`, or some of `crash restart partition clog heal send reset`. A figure with steps also takes `decide`. */
  controls: string | boolean;
  /** Some of `cluster logs messages charts executor compare experiment bug rule crashes clients summary what-happened`. */
  show: string;
  /** What `what-happened` follows: `run`, `loss`, an invariant such as `I4`, `write.ID` or `outage.TICK`. */
  subject: string;
  /** The setting that an experiment varies, with its values, such as `replicas=3,5,7`. */
  vary: string;
  /** The seeds of an experiment: a count, or a range such as `1..=200`. */
  seeds: string | number;
  /** The length of each run of an experiment. */
  ticks: string | number;
  /** The longest wait that an experiment does not count as an outage, such as `500ms`. */
  threshold: string | number;
  /** What an experiment plots, such as `availability` or `failover`. */
  measure: string;
  /** What the reader of a figure drags: `heartbeat-wait=1s..6s`, or `300.length=0.1s..10s` for the fault at tick 300. It needs `to`. */
  adjust: string;
  /** The second run, shown side by side: a share URL, or the keys that differ. */
  compare: string;
  /** The consensus group to show, such as `meta`. */
  group: string;
  /** The tick and poll that the Tasks level opens at, such as `65.2`. */
  poll: string;
  /** The picture of the `logs` view: `logs`, `view-change` or `disk`. */
  table: string;
  /** The ops that this picture keeps in view, such as `9-11`. */
  ops: string;
  /** The op (`9`) or violated invariant (`I4`) whose history is open. */
  follow: string;
  /** The ticks that the timeline shows, such as `696-722`, or `all`. */
  range: string;
  caption: string;
  theme: "" | "auto" | "light" | "dark";
  /** The poster code from the Share dialog. */
  still: string;
  /** The URL of an image that `vsr-playground poster` or the Share dialog has made. */
  poster: string;
  autoplay: boolean;
  /** Shows only the chosen view, at a fixed height, and plays it when it is scrolled into view. */
  figure: boolean;
  /** A figure's first tick. */
  from: string | number;
  /** A figure's last tick. Changing it plays on to there. It also ends `what-happened` in a player. */
  to: string | number;
  loop: boolean;
  /** A figure rests on each card of its story, with its sentence and a slider. */
  steps: boolean;
  /** A factor of real time, such as `0.1`. */
  speed: string | number;
  /** `play` keeps that speed while nothing happens. */
  idle: string;
  /** Some of `views sessions heartbeats timers logs names quorums minor details seconds`. */
  hide: string;
  /** What a figure highlights, such as `R1 op2`. */
  highlight: string;
  /** The bug to plant: `early-reply`, `retry`, `stale-entry`, `own-log` or `longest-log`. */
  bug: string;
  /** The first seed to run with that bug. */
  first: string | number;
  /** The rule that the reader writes: `commit`, `new-request` or `log`. */
  rule: string;
  /** The expression that the reader starts from, such as `log.length`. */
  expr: string;
  /** With `rule="all"`, the seed of a code review. */
  review: string | number;
  /** The share URL of a run that the reader's rule must survive first. */
  attack: string;
  /** Pixels or a CSS length. */
  width: string | number;
  /** Pixels or a CSS length. Without it the element grows to fit. */
  height: string | number;
  /** Where the playground is hosted. Required when the script is bundled. */
  site: string;
}

export interface PlaygroundEvents {
  /** The story reached another card. */
  step: CustomEvent<PlaygroundStatus>;
  status: CustomEvent<PlaygroundStatus>;
  /** The run paused at the moment that `link` describes. */
  state: CustomEvent<{ link: string }>;
  /** `act` did nothing. */
  refused: CustomEvent<{ action: string; reason: string }>;
  /** The embed cannot load, or an attribute is wrong. */
  failed: CustomEvent<{ reason: string }>;
}

type EventMap = HTMLElementEventMap & PlaygroundEvents;

export interface PlaygroundElement extends HTMLElement, PlaygroundOptions {
  /** Null until the simulator has loaded. */
  readonly status: PlaygroundStatus | null;
  /** The link from the last `state` event. */
  readonly state: string;
  /** Plays. At a story card, continues to the next one. */
  play(): void;
  pause(): void;
  seek(time: number | string): void;
  /** Goes to a story card, by default the next one. */
  step(to?: number): void;
  /** Performs actions such as `crash.primary` at the next tick, or later: `a50.restart.0`. */
  act(action: string): void;
  /** Discards the reader's actions and reopens the run. */
  reset(): void;
  /** Opens another run: a link or a story's Markdown. */
  load(run: string): void;

  addEventListener<K extends keyof EventMap>(type: K, listener: (this: PlaygroundElement, event: EventMap[K]) => unknown, options?: boolean | AddEventListenerOptions): void;
  addEventListener(type: string, listener: EventListenerOrEventListenerObject, options?: boolean | AddEventListenerOptions): void;
  removeEventListener<K extends keyof EventMap>(type: K, listener: (this: PlaygroundElement, event: EventMap[K]) => unknown, options?: boolean | EventListenerOptions): void;
  removeEventListener(type: string, listener: EventListenerOrEventListenerObject, options?: boolean | EventListenerOptions): void;
}

/** The element's props in JSX. */
export interface PlaygroundAttributes extends Partial<PlaygroundOptions> {
  ref?: { current: HTMLElement | null } | ((element: PlaygroundElement | null) => void) | null | undefined;
  onstep?: (event: PlaygroundEvents["step"]) => void;
  onstatus?: (event: PlaygroundEvents["status"]) => void;
  onstate?: (event: PlaygroundEvents["state"]) => void;
  onrefused?: (event: PlaygroundEvents["refused"]) => void;
  onfailed?: (event: PlaygroundEvents["failed"]) => void;
  /** Other link keys, global attributes and children. */
  [attribute: string]: unknown;
}

declare global {
  interface HTMLElementTagNameMap {
    "vsr-playground": PlaygroundElement;
  }
  namespace JSX {
    interface IntrinsicElements {
      "vsr-playground": PlaygroundAttributes;
    }
  }
}

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "vsr-playground": PlaygroundAttributes;
    }
  }
}
