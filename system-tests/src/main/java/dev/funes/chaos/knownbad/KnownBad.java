package dev.funes.chaos.knownbad;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Builds that deliberately violate a guarantee. Each prepends patched classes to the class path of
 * the distribution under test, so the product needs no switches for them.
 */
public enum KnownBad {
  /** Enables Ratis' unsafe flush, which counts an entry before its fsync ends, and slows fsync. */
  UNSAFE_FLUSH(
      "a Raft log entry is acknowledged before it is fsynced",
      "C1",
      List.of(
          new ClassPatch(
              "log-replication-",
              "dev/funes/raft/ratis/RatisSettings",
              "log",
              KnownBad::switchUnsafeFlushOn),
          new ClassPatch(
              "ratis-server-",
              "org/apache/ratis/server/raftlog/segmented/BufferedWriteChannel",
              "force",
              KnownBad::delayFsync),
          // With a durable applied index, the nodes would detect the loss and serve nothing to
          // check.
          new ClassPatch(
              "log-replication-",
              "dev/funes/raft/ratis/AppliedMark",
              "fsync",
              KnownBad::skipFsync))),
  /** Accepts every batch as the next in sequence, even a duplicate. */
  NO_DEDUPLICATION(
      "a batch that is sent twice is appended twice",
      "C2",
      List.of(
          new ClassPatch(
              "log-core-",
              "dev/funes/state/ProducerState",
              "validate",
              new ReturnsNew("dev.funes.state.ProducerState$Check$Next")))),
  /** Fsyncs a replacement file but not its directory, as unpatched Ratis does. */
  NO_DIRECTORY_FORCE(
      "the directory of the term and vote file is not fsynced",
      "term",
      List.of(
          new ClassPatch(
              "ratis-common-",
              "org/apache/ratis/util/AtomicFileOutputStream",
              "forceDirectory",
              KnownBad::skipFsync))),
  /** Large batches are in no Raft log, so without this fsync nothing makes them durable. */
  NO_DIRECT_FSYNC(
      "batches that are written directly to their segments are not fsynced",
      "C1",
      List.of(
          new ClassPatch(
              "log-core-", "dev/funes/io/ConcurrentFsync", "drain", KnownBad::skipFsync))),

  /** The source of a move acknowledges writes after the end of the copy, and then deletes them. */
  NO_SEAL(
      "a moving partition accepts writes although it is sealed",
      "C1",
      List.of(
          new ClassPatch(
              "log-replication-",
              "dev/funes/replication/apply/MoveStates",
              "isClosed",
              KnownBad::takeSealedForOpen))),

  /** Starts whatever the other nodes say, and whether or not they respond. */
  NO_IDENTITY(
      "empty nodes found a second cluster",
      "C1",
      List.of(
          new ClassPatch(
              "log-replication-",
              "dev/funes/identity/IdentityRules",
              "decide",
              new ReturnsNew("dev.funes.identity.Verdict$Run")))),

  /** Stores the messages and then the acknowledgements. Every failed commit counts as in doubt. */
  NO_ATOMIC_COMMIT(
      "a JMS commit stores its messages and acknowledgements separately",
      "C28",
      List.of(
          new ClassPatch(
              "listener-amqp-",
              "dev/funes/amqp/v1/link/OpenTransaction",
              Map.of("run", new ReplaysWithoutCommit(), "explain", KnownBad::mayHaveEffects)))),

  /** Takes every stored id for an expired one. */
  FORGOTTEN_IDS(
      "a resent message is stored again",
      "C31",
      List.of(
          new ClassPatch(
              "log-broker-", "dev/funes/broker/dedup/IdWindow", "isLive", KnownBad::returnFalse))),

  /** Both timestamps and expiry follow the node's wall clock. */
  OWN_CLOCK(
      "a node uses its own wall clock instead of the cluster time",
      "C5",
      List.of(
          new ClassPatch(
              "log-core-",
              "dev/funes/time/ClusterClock",
              Map.of(
                  "millis", new ReturnsWallClock(false), "moment", new ReturnsWallClock(true))))),

  /** Adds {@link NativeLeak} to the start of a node. */
  NATIVE_LEAK(
      "one node leaks 50 MiB of native memory in 30 minutes",
      "C13",
      List.of(
          new ClassPatch(
              "log-server-", "dev/funes/server/FunesNode", "<clinit>", new StartsNativeLeak())));

  /** The only node of {@link #NATIVE_LEAK} that leaks. */
  public static final int LEAKING_NODE = NativeLeak.NODE;

  private static final long FSYNC_DELAY_MILLIS = 400;

  private final String text;
  private final String expectedRed;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<ClassPatch> patches;

  KnownBad(String text, String expectedRed, List<ClassPatch> patches) {
    this.text = text;
    this.expectedRed = expectedRed;
    this.patches = patches;
  }

  /** Describes the defect. */
  public String text() {
    return text;
  }

  /** The check that has to go red. */
  public String expectedRed() {
    return expectedRed;
  }

  /** Returns the command-line name. */
  public String command() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Writes the patched classes.
   *
   * @param funes the distribution's launcher
   * @param front the output directory
   * @return the entry to prepend to the class path
   */
  public Path write(Path funes, Path front) throws IOException {
    Path lib = funes.toRealPath().resolve("../../lib").normalize();
    Files.createDirectories(front);
    for (ClassPatch patch : patches) {
      patch.write(lib, front);
    }
    if (this == NATIVE_LEAK) {
      copyClass(NativeLeak.class, front);
    }
    return front;
  }

  private static void copyClass(Class<?> type, Path front) throws IOException {
    String name = type.getSimpleName() + ".class";
    Path directory = front.resolve(type.getPackageName().replace('.', '/'));
    try (InputStream in = Objects.requireNonNull(type.getResourceAsStream(name))) {
      Files.write(Files.createDirectories(directory).resolve(name), in.readAllBytes());
    }
  }

  /** setUnsafeFlushEnabled(properties, false) becomes the same with true. */
  private static void switchUnsafeFlushOn(CodeBuilder builder, CodeElement element) {
    if (element instanceof InvokeInstruction invoke
        && invoke.name().equalsString("setUnsafeFlushEnabled")) {
      builder.pop().iconst_1();
    }
    builder.with(element);
  }

  /** Sleeps before each force(boolean) call, to widen the window for a power loss. */
  private static void delayFsync(CodeBuilder builder, CodeElement element) {
    if (element instanceof InvokeInstruction invoke && invoke.name().equalsString("force")) {
      builder
          .loadConstant(FSYNC_DELAY_MILLIS)
          .invokestatic(
              ClassDesc.of("java.lang.Thread"),
              "sleep",
              MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_long));
    }
    builder.with(element);
  }

  /** Every call of force(boolean) is left out. */
  private static void skipFsync(CodeBuilder builder, CodeElement element) {
    if (element instanceof InvokeInstruction invoke && invoke.name().equalsString("force")) {
      builder.pop2();
      return;
    }
    builder.with(element);
  }

  /** Each call of role() returns OPEN instead of SEALED. */
  private static void takeSealedForOpen(CodeBuilder builder, CodeElement element) {
    builder.with(element);
    if (element instanceof InvokeInstruction invoke && invoke.name().equalsString("role")) {
      ClassDesc role = invoke.typeSymbol().returnType();
      builder
          .dup()
          .getstatic(role, "SEALED", role)
          .ifThen(Opcode.IF_ACMPEQ, block -> block.pop().getstatic(role, "OPEN", role));
    }
  }

  /** Each call of getAsBoolean() returns true. */
  private static void mayHaveEffects(CodeBuilder builder, CodeElement element) {
    builder.with(element);
    if (element instanceof InvokeInstruction invoke && invoke.name().equalsString("getAsBoolean")) {
      builder.pop().iconst_1();
    }
  }

  /** The method returns false instead of its result. */
  private static void returnFalse(CodeBuilder builder, CodeElement element) {
    if (element instanceof ReturnInstruction) {
      builder.pop().iconst_0();
    }
    builder.with(element);
  }

  /** The body first calls {@link NativeLeak#start}. */
  private record StartsNativeLeak() implements CodeTransform {
    @Override
    public void atStart(CodeBuilder builder) {
      builder.invokestatic(
          ClassDesc.of(NativeLeak.class.getName()), "start", ConstantDescs.MTD_void);
    }

    @Override
    public void accept(CodeBuilder builder, CodeElement element) {
      builder.with(element);
    }
  }

  /** The body only returns {@link System#currentTimeMillis}, or the {@code Moment} at that time. */
  private record ReturnsWallClock(boolean asMoment) implements CodeTransform {
    @Override
    public void accept(CodeBuilder builder, CodeElement element) {
      // Nothing of the old body stays.
    }

    @Override
    public void atEnd(CodeBuilder builder) {
      builder.invokestatic(
          ClassDesc.of("java.lang.System"),
          "currentTimeMillis",
          MethodTypeDesc.of(ConstantDescs.CD_long));
      if (asMoment) {
        ClassDesc moment = ClassDesc.of("dev.funes.time.Moment");
        builder
            .invokestatic(moment, "at", MethodTypeDesc.of(moment, ConstantDescs.CD_long))
            .areturn();
      } else {
        builder.lreturn();
      }
    }
  }

  /** The body only returns {@code replay(connection.gateway())}. */
  private record ReplaysWithoutCommit() implements CodeTransform {
    @Override
    public void accept(CodeBuilder builder, CodeElement element) {
      // Nothing of the old body stays.
    }

    @Override
    public void atEnd(CodeBuilder builder) {
      ClassDesc self = ClassDesc.of("dev.funes.amqp.v1.link.OpenTransaction");
      ClassDesc connection = ClassDesc.of("dev.funes.amqp.v1.link.ConnectionContext");
      builder
          .aload(0)
          .dup()
          .getfield(self, "connection", connection)
          .invokevirtual(
              connection,
              "gateway",
              MethodTypeDesc.of(ClassDesc.of("dev.funes.gateway.GatewayClient")))
          .invokevirtual(
              self,
              "replay",
              MethodTypeDesc.of(
                  ClassDesc.of("java.util.concurrent.CompletableFuture"),
                  ClassDesc.of("dev.funes.gateway.MessageOperations")))
          .areturn();
    }
  }

  /** The body only returns a new instance of a class. */
  private record ReturnsNew(String className) implements CodeTransform {
    @Override
    public void accept(CodeBuilder builder, CodeElement element) {
      // Nothing of the old body stays.
    }

    @Override
    public void atEnd(CodeBuilder builder) {
      ClassDesc type = ClassDesc.of(className);
      builder
          .new_(type)
          .dup()
          .invokespecial(type, ConstantDescs.INIT_NAME, MethodTypeDesc.of(ConstantDescs.CD_void))
          .areturn();
    }
  }
}
