# This image has not been built or run by the project, whose tests have no container
# runtime. Build it from the root of the repository:
#
#   docker build -f examples/controller/deploy/Dockerfile -t readdress-controller:dev .

FROM golang:1.27 AS build
WORKDIR /src
COPY . .
ENV GOCACHE=/go/cache
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/go/cache \
    CGO_ENABLED=0 go build -C examples/controller -trimpath -buildvcs=false -o /controller .

FROM scratch
# These roots verify HTTPS backends and authentication services.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /controller /controller
USER 65532:65532
EXPOSE 8080 8443 8081
ENTRYPOINT ["/controller"]
