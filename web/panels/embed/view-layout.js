/** How an embed's views share a column. The build also puts these rules into the poster, so that Play moves no view. */

import { css } from "lit";
import { logsHeight, logsMinHeight } from "../controls/sizes.js";

/** `.rows` holds the logs, and `.views` all the others. In a story, their parent is `.guided-picture`. */
export const viewLayout = css`
  .views,
  .rows {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(280px, 100%), 1fr));
  }
  .views {
    flex: 1 1 210px;
    grid-auto-rows: minmax(140px, 1fr);
    gap: 1px;
  }
  .rows {
    flex: 0 1 ${logsHeight};
    grid-auto-rows: minmax(0, 1fr);
    min-height: ${logsMinHeight};
  }
  .guided-picture > .views {
    flex: 1 1 0;
  }
  .guided-picture > .rows {
    flex: 1 1 0;
    max-height: ${logsHeight};
    contain: size;
  }
  .views[hidden] ~ .rows {
    flex-grow: 1;
    max-height: none;
  }
`;
