#!/bin/sh
# Extracts one consumer's offset from `workload-fuzz trace --format history`, as a register for Knossos:
#
#     sh knossos.sh history.jsonl KEY CONSUMER > register.json
#     java -jar elle-cli.jar --model cas-register register.json
#
# The second command follows the source of https://github.com/ligurio/elle-cli, and has not been tested.
# Knossos lets a read of null match any value, so "no offset" becomes -1, which is written first.
# Messages need a model of your own: Elle's list-append needs reads of the whole list, and a poll returns only a part.
jq -s --argjson key "$2" --argjson consumer "$3" '
  [{type: ("invoke", "ok"), process: 0, f: "write", value: -1}]
  + map(select(.key == $key and .value.consumer == $consumer)
    | {type, process,
       f: (if .f == "get-offset" then "read" else "write" end),
       value: (if .f == "get-offset" and .type != "ok" then null else .value.offset // -1 end)})
' "$1"
