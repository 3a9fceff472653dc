# An image of workload-fuzz for job.yaml, which needs `sh`: a distroless base does not work.
FROM rust:1.100-bookworm AS build
COPY . /src
WORKDIR /src
RUN cargo install --locked --path cli --root /out

FROM debian:bookworm-slim
COPY --from=build /out/bin/workload-fuzz /usr/local/bin/
