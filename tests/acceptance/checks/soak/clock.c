/* Lets a process skip time, for the check `soak`. It is preloaded.
 *
 * The file that SOAK_CLOCK names holds a number of seconds, as eight bytes that the check overwrites in place. The time of day
 * and the monotonic clocks are that far ahead. The kernel knows nothing of this, so a timed wait is cut into slices, and ends
 * after the slice in which its deadline was skipped. The clock of tests/harness moves only the time of day, and fires no timer.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define MILLISECOND 1000000LL
/* clock.js waits at least this long after a skip. */
#define SLICE (100 * MILLISECOND)
/* A deadline on the monotonic clock, which counts from boot, is far below this. */
#define TIME_OF_DAY_MIN 1000000000

/* The C library's own function of that name. */
#define REAL(name) ({ static __typeof__(name) *real; real ? real : (real = dlsym(RTLD_NEXT, #name)); })

static int64_t skipped_seconds(void) {
    static const volatile int64_t *seconds;
    if (!seconds) {
        const char *path = getenv("SOAK_CLOCK");
        int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
        if (file < 0) return 0;
        void *shared = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, file, 0);
        close(file);
        if (shared == MAP_FAILED) return 0;
        seconds = shared;
    }
    return *seconds;
}

/* Saturates, because some callers say "never" with the largest time. */
static int64_t nanoseconds(const struct timespec *time) {
    return time->tv_sec > INT64_MAX / SECOND / 2 ? INT64_MAX / 2 : time->tv_sec * SECOND + time->tv_nsec;
}

static struct timespec timespec_of(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

/* === Reading the time === */

int clock_gettime(clockid_t clock, struct timespec *now) {
    int failed = REAL(clock_gettime)(clock, now);
    int counts_cpu_time = clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
    if (!failed && !counts_cpu_time) now->tv_sec += skipped_seconds();
    return failed;
}

static int64_t now_on(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return nanoseconds(&now);
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    int failed = REAL(gettimeofday)(now, zone);
    if (!failed) now->tv_sec += skipped_seconds();
    return failed;
}

time_t time(time_t *result) {
    time_t now = now_on(CLOCK_REALTIME) / SECOND;
    if (result) *result = now;
    return now;
}

/* === Waiting === */

/* How long to wait next. It is 0 once the deadline has passed. */
static int64_t next_slice(clockid_t clock, int64_t deadline) {
    int64_t left = deadline - now_on(clock);
    return left < 0 ? 0 : left < SLICE ? left : SLICE;
}

/* The end of the next slice, by the kernel's clock. */
static struct timespec end_of_slice(clockid_t clock, int64_t deadline) {
    struct timespec now;
    REAL(clock_gettime)(clock, &now);
    return timespec_of(nanoseconds(&now) + next_slice(clock, deadline));
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *left) {
    int is_absolute = flags & TIMER_ABSTIME;
    int64_t deadline = nanoseconds(time) + (is_absolute ? 0 : now_on(clock));
    int error;
    do {
        struct timespec slice = timespec_of(next_slice(clock, deadline));
        error = REAL(clock_nanosleep)(clock, 0, &slice, NULL);
    } while (!error && next_slice(clock, deadline));
    if (error == EINTR && left && !is_absolute) *left = timespec_of(next_slice(clock, deadline) ? deadline - now_on(clock) : 0);
    return error;
}

int nanosleep(const struct timespec *time, struct timespec *left) {
    int error = clock_nanosleep(CLOCK_MONOTONIC, 0, time, left);
    if (error) errno = error;
    return error ? -1 : 0;
}

int epoll_pwait(int poller, struct epoll_event *events, int capacity, int timeout_ms, const sigset_t *mask) {
    if (timeout_ms <= 0) return REAL(epoll_pwait)(poller, events, capacity, timeout_ms, mask);
    int64_t deadline = now_on(CLOCK_MONOTONIC) + timeout_ms * MILLISECOND;
    int ready;
    do {
        int slice_ms = (next_slice(CLOCK_MONOTONIC, deadline) + MILLISECOND - 1) / MILLISECOND;
        ready = REAL(epoll_pwait)(poller, events, capacity, slice_ms, mask);
    } while (ready == 0 && next_slice(CLOCK_MONOTONIC, deadline));
    return ready;
}

int epoll_wait(int poller, struct epoll_event *events, int capacity, int timeout_ms) {
    return epoll_pwait(poller, events, capacity, timeout_ms, NULL);
}

/* A signal between two slices would be lost. So each slice ends as a spurious wake-up, and the caller checks its condition. */
int pthread_cond_clockwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, clockid_t clock, const struct timespec *restrict until) {
    struct timespec end = end_of_slice(clock, nanoseconds(until));
    int error = REAL(pthread_cond_clockwait)(condition, mutex, clock, &end);
    return error == ETIMEDOUT && next_slice(clock, nanoseconds(until)) ? 0 : error;
}

int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, const struct timespec *restrict until) {
    return pthread_cond_clockwait(condition, mutex, until->tv_sec < TIME_OF_DAY_MIN ? CLOCK_MONOTONIC : CLOCK_REALTIME, until);
}

/* Rust's locks, channels and parked threads wait for a futex, with an absolute deadline. */
long syscall(long number, ...) {
    long arguments[6];
    va_list list;
    va_start(list, number);
    for (int index = 0; index < 6; index++) arguments[index] = va_arg(list, long);
    va_end(list);
    const struct timespec *until = (const struct timespec *)arguments[3];
    if (number != SYS_futex || (arguments[1] & FUTEX_CMD_MASK & 0xff) != FUTEX_WAIT_BITSET || !until)
        return REAL(syscall)(number, arguments[0], arguments[1], arguments[2], arguments[3], arguments[4], arguments[5]);
    clockid_t clock = arguments[1] & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    for (;;) {
        struct timespec end = end_of_slice(clock, nanoseconds(until));
        long result = REAL(syscall)(number, arguments[0], arguments[1], arguments[2], &end, arguments[4], arguments[5]);
        if (result == 0 || errno != ETIMEDOUT || !next_slice(clock, nanoseconds(until))) return result;
    }
}
