name: Bug report
description: The page, the CLI or the protocol does something wrong
labels: [bug]
body:
  - type: textarea
    id: url
    attributes:
      label: Share URL
      description: >-
        It replays your run exactly, including any text that you sent. Press Share in the page, or copy the URL that
        the CLI prints. If there is no run, give the command or the page's address.
      placeholder: "https://example.org/vsr/#v=1&seed=211&act=100.crash.0&at=400"
      render: text
    validations:
      required: true
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include any steps after opening the URL, and the error message or a screenshot.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version and epoch
      description: From the page's menu, or `workload-fuzz --version`.
  - type: input
    id: system
    attributes:
      label: Browser and operating system
