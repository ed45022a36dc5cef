# The Makefile includes this file. It sets up Go's environment, and decides which variables reach a command.

# A go.work file above this folder belongs to another project.
export GOWORK := off
# Git refuses to describe a clone that belongs to another user, and go build would stop there.
export GOFLAGS := $(strip $(shell go env GOFLAGS 2>/dev/null) -buildvcs=false)
# No step needs C, but Go uses any C compiler that it finds, even one that cannot work.
ifeq ($(shell sh $(scripts)/c-compiler.sh 2>/dev/null),broken)
export CGO_ENABLED := 0
endif
# With -O in MAKEFLAGS, make would hold back a shell's answers until it ends.
ifneq ($(filter output-sync,$(.FEATURES)),)
MAKEFLAGS += --output-sync=none
endif

# These settings count on the command line and in the environment alike. Make exports both kinds.
settings := MINE FROM RUN ONLY MAP SEED SEEDS DISK SHEET CSV GROUP ACKS TO TARGETS
# Our own tests type make too, and must not inherit them.
without_settings := unset $(settings);
not_seeds := $(filter-out SEED SEEDS,$(settings))
# $(call if_typed,NAME) is the argument NAME=VALUE, if the command line has set it.
if_typed = $(if $(findstring command,$(origin $1)),"$1=$$$1")

# Make would read $PORT as $P and ORT.
override RUN := $(value RUN)
export RUN
# Some shells export the user's group under this name. The command line overrides this line.
GROUP := $(filter a b,$(value GROUP))
# The same goes for ACKS, which clients of Kafka read.
ACKS := $(filter async,$(value ACKS))
# $(call for_steps,NAME,STEPS) is that setting, unless it was only exported and this step has no use for it.
for_steps = $(if $(call if_typed,$1)$(filter $2,$(*:0%=%)),$($1))
step_group = $(call for_steps,GROUP,8)
step_acks = $(call for_steps,ACKS,5 6)

# People export these names for other programs, so they count only on the command line.
# $(call say_ignored,NAME) tells whoever meant us.
ignored := $(foreach name,DATA FLAGS IN PORT RAFT STORY,$(if $(filter environment,$(origin $(name))),$(name)))
say_ignored = $(if $(filter $1,$(ignored)),echo '$1 in the environment is ignored. To use it: make $@ $1="$$$1"' >&2)
DATA =
FLAGS =
IN =
PORT =
RAFT =
STORY =

# Whoever types RAFT for another command must not believe that it runs plain Raft.
ifneq ($(and $(value RAFT),$(filter-out sandbox-7 sandbox-07,$(or $(MAKECMDGOALS),help))),)
$(error RAFT works only with step 7's sandbox: make sandbox-7 RAFT=plain)
endif
