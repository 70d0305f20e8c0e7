package dev.funes.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What a step can do, with its weight and the values of its parameters. A repeated value is more
 * likely. {@code QUEUE}, {@code TOPIC}, {@code MIRROR} and {@code EXCHANGE} stand for one that the
 * sequence uses. An action must be valid in every state, so that steps can be removed from a failed
 * sequence.
 */
enum Action {
  CREATE(0, "queue=QUEUE"),
  /**
   * Sends one message for each character of {@code keys}; a hyphen means no key. The digits of
   * {@code priorities} repeat.
   */
  PUBLISH(
      30,
      "via=native,kafka,http,amqp,stomp,mqtt,aws to=TOPIC,EXCHANGE keys=a,aa,abab,abcdabcd,-,a-b- body=plain,plain,plain,plain,large,invalid,unwanted,plain,plain,plain,plain,huge,invalid,unwanted time=now,now,now,now,now,now,now,delayed,expired priorities=0,0,3,09,7160"),
  /** Sends messages in the open transaction, and begins one if there is none. */
  TRANSACT(5, "via=native,kafka to=TOPIC,TOPIC,EXCHANGE keys=a,abab"),
  END_TRANSACTION(3, "by=commit,commit,abort"),
  /** Appends to a mirror. Each dot in {@code keys} is a gap of {@code gap} offsets. */
  COPY(
      20,
      "queue=MIRROR keys=a,abab,.a,a.b.a,.ab.,a-.,. gap=1,1,1000,3000000000 codec=none,lz4,zstd node=up,up,up,up,up,up,up,up,up,up,up,killed"),
  /** Makes an append that a mirror must reject. */
  MISCOPY(4, "queue=MIRROR by=repeat,behind,ahead,former-topic"),
  PROMOTE(3, "queue=MIRROR step=fence,fence,unfence,unfence,unfence,release"),
  RECEIVE(14, "queue=QUEUE via=native,http,amqp,sqs count=1,3,8 then=hold,hold,ack,nack,reject"),
  SETTLE(6, "queue=QUEUE by=ack,nack,reject"),
  REDRIVE(2, "queue=QUEUE"),
  PURGE(2, "queue=QUEUE via=native,amqp,sqs"),
  BIND(5, "queue=TOPIC to=EXCHANGE,EXCHANGE,exchange.dlx"),
  UNBIND(1, "queue=TOPIC to=EXCHANGE,exchange.dlx"),
  ALTER(
      12,
      "topic=TOPIC,TOPIC,TOPIC,TOPIC,TOPIC,EXCHANGE,EXCHANGE,funes.inbox.1 change=partitions,compact,no-compact,json-schema,no-schema,size-limit,no-size-limit,short-retention,long-retention"),
  TRIM(1, "topic=TOPIC"),
  RECREATE(3, "queue=QUEUE via=native,amqp,sqs,if-empty,if-empty,topic"),

  /** Moves every partition of a topic to another Raft group. Later steps may overlap the moves. */
  MOVE(
      6,
      "topic=TOPIC,TOPIC,TOPIC,TOPIC,EXCHANGE,exchange.dlx,funes.inbox.1 by=1,2 then=wait,continue,continue,cancel"),
  RECREATE_EXCHANGE(1, ""),
  RESTART(1, "by=kill,kill,stop"),
  /** Gives retention and compaction time to run. No check depends on it. */
  PAUSE(1, "millis=300,2200"),
  VERIFY(1, "");

  final int weight;
  private final String parameters;

  Action(int weight, String parameters) {
    this.weight = weight;
    this.parameters = parameters;
  }

  boolean needsMirror() {
    return parameters.contains("MIRROR");
  }

  Map<String, List<String>> parameters() {
    Map<String, List<String>> result = new LinkedHashMap<>();
    Pattern.compile("(\\w+)=(\\S+)")
        .matcher(parameters)
        .results()
        .forEach(match -> result.put(match.group(1), List.of(match.group(2).split(",", -1))));
    return result;
  }

  /** Performs the step on the node and on the model, and returns a comment for the history. */
  String perform(Run run, Step step) throws Exception {
    return switch (this) {
      case CREATE -> run.changes.create(QueueKind.of(step.get("queue")));
      case PUBLISH -> run.publishing.publish(step);
      case TRANSACT -> run.publishing.transact(step);
      case END_TRANSACTION -> run.publishing.endTransaction(step.get("by").equals("commit"));
      case COPY -> run.mirroring.copy(step);
      case MISCOPY -> run.mirroring.miscopy(step);
      case PROMOTE -> run.mirroring.promote(step);
      case RECEIVE ->
          run.consuming.receive(
              run.queue(step), step.get("via"), step.number("count"), step.get("then"));
      case SETTLE -> run.consuming.settle(run.queue(step), step.get("by"));
      case REDRIVE -> run.consuming.redrive(run.queue(step));
      case PURGE -> run.changes.purge(run.queue(step), step.get("via"));
      case BIND -> run.changes.bind(run.queue(step), step.get("to"));
      case UNBIND -> run.changes.unbind(run.queue(step), step.get("to"));
      case ALTER -> run.changes.alter(step.get("topic"), step.get("change"));
      case TRIM -> run.changes.trim(step.get("topic"));
      case RECREATE -> run.changes.recreate(run.queue(step), step.get("via"));
      case RECREATE_EXCHANGE -> run.changes.recreateExchange();
      case MOVE -> run.moving.move(step.get("topic"), step.number("by"), step.get("then"));
      case RESTART -> run.restart(step.get("by").equals("kill"));
      case PAUSE -> {
        Thread.sleep(step.number("millis"));
        yield "";
      }
      case VERIFY -> run.verify();
    };
  }
}
