# The container image: docker build -t odradek .
# docs/deploy/container.md describes it.

# Any Debian with Node 20 or later, npm and libatomic1. Nothing of it is in the result.
ARG BUILD_IMAGE=docker.io/library/node:26-bookworm-slim

FROM ${BUILD_IMAGE} AS build
WORKDIR /source
COPY deploy/image/add-system deploy/image/
RUN bash deploy/image/add-system /image
COPY . .
RUN npm run pack && bash deploy/image/add-odradek /image

FROM scratch
COPY --from=build /image/ /
LABEL org.opencontainers.image.title="Odradek" \
      org.opencontainers.image.description="An event streaming platform that speaks Apache Kafka's protocol" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV PATH=/opt/odradek/bin:/usr/local/bin:/usr/bin \
    LANG=C.UTF-8
USER 1000:1000
WORKDIR /var/lib/odradek
# As in the images of Apache and Confluent, so that Compose hands their unnamed volume over.
VOLUME /var/lib/kafka/data
EXPOSE 9092
HEALTHCHECK --interval=5s --timeout=5s --start-period=5m --retries=6 CMD ["/opt/odradek/health"]
# No ENTRYPOINT: Testcontainers and Compose files replace the command with shell scripts.
CMD ["odradek", "start", "--container"]
