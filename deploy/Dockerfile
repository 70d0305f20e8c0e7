# The Funes image. Build it from the root of the repository:
#   docker build -f deploy/Dockerfile -t funes:local --build-arg FUNES_COMMIT="$(git rev-parse --short=9 HEAD)" .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# The commit that `funes version` shows. The build context has no .git directory.
ARG FUNES_COMMIT=
RUN mvn -B -ntp -Prelease -Dmaven.test.skip=true -Djdeb.skip=true -pl log-cli -am package \
 && mkdir /dist \
 && tar -xzf log-cli/target/funes-*.tar.gz -C /dist --strip-components=1

FROM eclipse-temurin:25-jdk AS jdk

# The startup caches fit one JDK build, and Maven's image may have another. A separate stage keeps
# replaced caches out of the image's layers.
FROM jdk AS caches
COPY --from=build /dist /opt/funes
RUN /opt/funes/bin/funes cache status || /opt/funes/bin/funes cache rebuild

FROM jdk
# The volume is writable for any user id.
RUN groupadd --system --gid 10001 funes \
 && useradd --system --uid 10001 --gid funes --home-dir /var/lib/funes --create-home funes \
 && chmod 1777 /var/lib/funes
COPY --from=caches /opt/funes /opt/funes
ENV PATH=/opt/funes/bin:$PATH FUNES_CONTAINER_VOLUME=/var/lib/funes FUNES_HEALTH_FILE=/dev/shm/funes-health
# By number, so that Kubernetes can verify that it is not root.
USER 10001:10001
RUN funes cache status
VOLUME /var/lib/funes
# gRPC, Raft, Raft entries, HTTP, Kafka, AMQP, SQS and SNS, MQTT, STOMP
EXPOSE 7070 7080 7081 7090 9092 5672 9324 1883 61613
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["funes-health"]
ENTRYPOINT ["funes"]
CMD ["--help"]
