package io.omnirelay.cli.signin;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.v1.RefreshSignInRequest;
import io.meshkit.v1.SignInServiceGrpc;
import io.meshkit.v1.SignInTokens;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The tokens that {@code omnirelay login} has stored beside a client.yaml. The ID token is the context's ordinary token
 * file, and a second file has what is needed to refresh it.
 *
 * <p>A provider that rotates refresh tokens ends the session if one is used twice, so all changes hold a file lock.
 * Readers need none, because each file is replaced atomically. Thread-safe.
 */
public final class SignIn {
    /** The name of the token file, by which such a context is recognized. */
    public static final String TOKEN_FILE = "id-token";

    /** After a failed refresh, commands use the old token for this long, so that not each waits for the provider. */
    private static final long RETRY_MS = 30_000;

    /** Java refuses a second lock on a file that the same process has locked. */
    private static final ReentrantLock PROCESS_LOCK = new ReentrantLock();

    private static final Duration LOCK_WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration LOCK_POLL = Duration.ofMillis(20);

    private final ClientContext context;
    private final Path tokenFile;
    private final Path stateFile;

    /** The times are Unix ms on this machine's clock. The other values are as in {@link SignInTokens}. */
    private record State(long refreshAtMs, long expiresAtMs, String refreshToken, String scope, String session) {
        State retryingAt(long timeMs) {
            return new State(Math.min(timeMs, expiresAtMs), expiresAtMs, refreshToken, scope, session);
        }

        State withoutRefreshToken() {
            return new State(expiresAtMs, expiresAtMs, "", scope, session);
        }

        boolean isDue() {
            return System.currentTimeMillis() >= refreshAtMs;
        }

        boolean isExpired() {
            return System.currentTimeMillis() >= expiresAtMs;
        }
    }

    private interface Change {
        void apply() throws IOException;
    }

    private SignIn(ClientContext context, Path tokenFile) {
        this.context = context;
        this.tokenFile = tokenFile;
        this.stateFile = tokenFile.resolveSibling("refresh-token");
    }

    /** Returns empty if the context has another kind of credential. */
    public static Optional<SignIn> of(ClientContext context) {
        Path file = context.tokenFile();
        return file != null
                        && file.endsWith(TOKEN_FILE)
                        && context.certificate() == null
                        && Files.exists(lockFile(file))
                ? Optional.of(new SignIn(context, file))
                : Optional.empty();
    }

    /**
     * Stores the tokens of a new sign-in in the directory of the context's token file.
     *
     * @return the refresh token of the earlier sign-in if it can be revoked, or else an empty text. Within one session, a
     *     provider may revoke the new tokens together with it.
     */
    public static String create(ClientContext context, SignInTokens tokens) {
        SignIn signIn = new SignIn(context, Objects.requireNonNull(context.tokenFile()));
        StringBuilder obsolete = new StringBuilder();
        signIn.withLock(true, () -> {
            signIn.readIfPresent()
                    .filter(earlier ->
                            !earlier.session().isEmpty() && !earlier.session().equals(tokens.getSession()))
                    .ifPresent(earlier -> obsolete.append(earlier.refreshToken()));
            signIn.save(tokens);
        });
        return obsolete.toString();
    }

    /** Returns the context's client builder. If its owner has signed in, the client refreshes the token. */
    public static MeshKitClientBuilder clientBuilder(ClientContext context) {
        MeshKitClientBuilder builder = context.toBuilder();
        of(context).ifPresent(signIn -> builder.bearerToken(signIn::token));
        return builder;
    }

    private String token() {
        refreshIfDue();
        try {
            return Files.readString(tokenFile);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /**
     * Refreshes the token in the last third of its lifetime. A failure matters only once the token has expired.
     *
     * @throws RegistryException if there is no valid token
     */
    public void refreshIfDue() {
        State state = read();
        if (state.isDue()) {
            withLock(state.isExpired(), this::refresh);
        }
    }

    /** Like {@link #refreshIfDue}, but leaves a temporary failure to the calls, which a command may retry. */
    public void requireSession() {
        try {
            refreshIfDue();
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
        }
    }

    private void refresh() throws IOException {
        // Another command may have refreshed the token in the meantime.
        State state = read();
        if (!state.isDue()) {
            return;
        }
        if (state.refreshToken().isEmpty()) {
            throw signedOut("your session has expired");
        }
        try (SignInClient client = new SignInClient(context)) {
            // A refresh must not be repeated on another node, so this finds one that answers.
            var unused = client.describe();
            save(client.take(
                    SignInServiceGrpc.getRefreshSignInMethod(),
                    RefreshSignInRequest.newBuilder()
                            .setRefreshToken(state.refreshToken())
                            .setScope(state.scope())
                            .build()));
        } catch (RegistryException e) {
            boolean hasEnded = e.code() == ErrorCode.UNAUTHENTICATED;
            write(hasEnded ? state.withoutRefreshToken() : state.retryingAt(System.currentTimeMillis() + RETRY_MS));
            if (state.isExpired()) {
                String problem = "your token has expired, and refreshing it failed: "
                        + e.detail().getMessage();
                // Both codes are retryable, so that long-running commands outlast the outage.
                boolean isProviderAtFault =
                        e.code() == ErrorCode.PROVIDER_UNAVAILABLE || e.code() == ErrorCode.PRECONDITION_FAILED;
                throw hasEnded
                        ? signedOut(problem)
                        : RegistryException.of(
                                isProviderAtFault ? ErrorCode.PROVIDER_UNAVAILABLE : ErrorCode.NO_QUORUM,
                                problem,
                                e.detail().getHint(),
                                e);
            }
        }
    }

    /** Deletes the tokens, and returns the refresh token, or an empty string if there is none. */
    public String remove() {
        StringBuilder refreshToken = new StringBuilder();
        withLock(true, () -> {
            Optional<State> state = readIfPresent();
            state.map(State::refreshToken).ifPresent(refreshToken::append);
            Logouts.add(tokenFile, state.map(State::session));
            Files.deleteIfExists(stateFile);
            Files.deleteIfExists(tokenFile);
        });
        return refreshToken.toString();
    }

    private void save(SignInTokens tokens) throws IOException {
        long lifetimeMs = Durations.toMillis(tokens.getLifetime());
        long expiresAtMs = System.currentTimeMillis() + lifetimeMs;
        // The token comes first, so that no reader finds the new times with the old token.
        SecretFiles.write(tokenFile, tokens.getToken() + "\n");
        write(new State(
                tokens.getRefreshToken().isEmpty() ? expiresAtMs : expiresAtMs - lifetimeMs / 3,
                expiresAtMs,
                tokens.getRefreshToken(),
                tokens.getScope(),
                tokens.getSession()));
    }

    private void write(State state) throws IOException {
        SecretFiles.write(
                stateFile,
                String.join(
                        "\n",
                        state.refreshAtMs() + " " + state.expiresAtMs() + " " + state.refreshToken(),
                        state.scope(),
                        state.session()));
    }

    private State read() {
        return readIfPresent().orElseThrow(() -> signedOut("you are not signed in to " + context.name()));
    }

    /** A damaged file counts as a missing one, because the remedy is the same. */
    private Optional<State> readIfPresent() {
        try {
            // The file of a sign-in with 0.7.0 has only the first line.
            String[] lines = (Files.readString(stateFile) + "\n\n").split("\n", -1);
            String[] parts = lines[0].split(" ", 3);
            return parts.length < 3
                    ? Optional.empty()
                    : Optional.of(new State(
                            Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2], lines[1], lines[2]));
        } catch (NoSuchFileException | CharacterCodingException | NumberFormatException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** @param isRequired false to skip the change if another command holds the lock, or the files are read-only */
    private void withLock(boolean isRequired, Change change) {
        try {
            long endNanos = System.nanoTime() + LOCK_WAIT_MAX.toNanos();
            while (!tryWithLock(change) && isRequired) {
                if (System.nanoTime() - endNanos > 0) {
                    throw RegistryException.of(
                            ErrorCode.OVERLOADED,
                            "another command has locked " + lockFile(tokenFile),
                            "Resume or end the omnirelay command that is stopped, and try again.");
                }
                Thread.sleep(LOCK_POLL);
            }
        } catch (IOException e) {
            if (isRequired) {
                throw failure(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(new InterruptedIOException("the command is stopping"));
        }
    }

    private boolean tryWithLock(Change change) throws IOException {
        if (!PROCESS_LOCK.tryLock()) {
            return false;
        }
        // Closing the channel releases the lock.
        try (FileChannel channel =
                FileChannel.open(lockFile(tokenFile), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            boolean isLocked = channel.tryLock() != null;
            if (isLocked) {
                change.apply();
            }
            return isLocked;
        } finally {
            PROCESS_LOCK.unlock();
        }
    }

    private static Path lockFile(Path tokenFile) {
        return tokenFile.resolveSibling("sign-in.lock");
    }

    private static RegistryException signedOut(String problem) {
        return RegistryException.of(ErrorCode.UNAUTHENTICATED, problem, "Sign in with: omnirelay login");
    }

    private RegistryException failure(IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "failed to use the tokens in " + tokenFile.getParent() + ": " + FileErrors.reason(cause),
                "Check that you may read and write that directory, or sign in again with: omnirelay login",
                cause);
    }
}
