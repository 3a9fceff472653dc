/** What the build writes into the page: which engine and which worker it was made with. */
declare const ENGINE: { mark: string; integrity: string; worker: string; file: string; bytes: number };
interface Window {
  /** The download that the boot script started. */
  earlyEngine?: Promise<WebAssembly.Module>;
}
/** The bytes of `sums.wat`, in base64. */
declare const SUMS: string;
/** The bytes of `packs.wat`, in base64. */
declare const PACKS: string;
