/* Three slow leaks for the check `soak-planted`, each in one process of the network. It is preloaded, and sleeps by clock.c. */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define HOUR 3600
#define LEAKED_BYTES (16 << 10)

static void wait_seconds(time_t seconds) { nanosleep(&(struct timespec){.tv_sec = seconds}, NULL); }

/* One in two hours. */
static void *leak_sockets(void *unused) {
    for (;;) {
        wait_seconds(2 * HOUR);
        socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    }
    return unused;
}

/* Each thread starts the next one after two hours, and never exits. */
static void *leak_threads(void *unused) {
    pthread_t next;
    wait_seconds(2 * HOUR);
    pthread_create(&next, NULL, leak_threads, NULL);
    for (;;) pause();
    return unused;
}

/* LEAKED_BYTES each time that a timer of ten seconds fires. */
static void *leak_memory(void *unused) {
    for (;;) {
        wait_seconds(10);
        char *volatile lost = malloc(LEAKED_BYTES);
        memset(lost, 1, LEAKED_BYTES);
    }
    return unused;
}

/* Whether the process is `carecord ROLE ...` or `carecord node run ROLE ...`, and its last argument is a path of that member. */
static int is(const char *member, const char *role, int count, char **arguments) {
    return count > 4 && strstr(arguments[count - 1], member) && (!strcmp(arguments[1], role) || !strcmp(arguments[3], role));
}

__attribute__((constructor)) static void plant(int count, char **arguments) {
    pthread_t thread;
    if (is("/HospitalA", "portal", count, arguments)) pthread_create(&thread, NULL, leak_sockets, NULL);
    if (is("/HospitalB", "orderer", count, arguments)) pthread_create(&thread, NULL, leak_threads, NULL);
    if (is("/HospitalA", "sync", count, arguments)) pthread_create(&thread, NULL, leak_memory, NULL);
}
