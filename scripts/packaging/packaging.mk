# Builds and tests the packages (docs/contributing/development.md). The Makefile includes this file.

PACKAGES := $(BUILD)/packages
# Every package contains what `make install` installs. $(call stage,FOLDER,PREFIX) installs that into an empty folder.
# Only `make uninstall` needs installed-files.
stage = rm -rf $(1) && umask 022 && SOURCE_DATE_EPOCH=$$(scripts/packaging/date.sh) \
        $(MAKE) --no-print-directory install DESTDIR=$(1) PREFIX=$(2) >/dev/null && rm $(1)$(2)/share/ccsim/installed-files

.PHONY: deb archive conda check-packages check-promises release
deb: all ## build a Debian package in build/packages
	@scripts/setup.sh packages
	@+$(call stage,$(BUILD)/stage-deb,/usr)
	@scripts/packaging/deb.sh $(BUILD)/stage-deb $(PACKAGES)
# Two runs of `make install` must not share the build folder at the same time.
archive: all $(BUILD)/ccsim-static | $(filter deb,$(MAKECMDGOALS)) ## build an archive with a static program in build/packages
	@+$(call stage,$(BUILD)/stage-archive,/ccsim)
	@scripts/packaging/archive.sh $(BUILD)/stage-archive/ccsim $(BUILD)/ccsim-static $(PACKAGES)
conda: all ## build and test a conda package in build/packages/conda; needs rattler-build or micromamba
	@scripts/packaging/conda.sh $(BUILD) $(PACKAGES)/conda

check-packages: ## install ccsim from the Debian package, the archive and a git URL, and compare the results
	@scripts/setup.sh check-packages
	@+$(MAKE) --no-print-directory page
	@+$(MAKE) --no-print-directory deb archive
	@scripts/test.sh $(BUILD) $(JOBS) $(addprefix tests/packages/,git_url.bats deb.bats archive.bats)
check-promises: ## check that released interfaces still work, and that stored files still open
	@scripts/setup.sh test
	@+$(MAKE) --no-print-directory all
	@scripts/test.sh $(BUILD) $(JOBS) tests/release/*.bats
release: all ## check versions, promises, docs and packages, each with the web page; publishes and tags nothing
	@scripts/packaging/check_version.sh $(BUILD)/ccsim
	@rm -rf $(PACKAGES)
	@+set -e; for target in check-promises test check-slow check-packages conda; do $(MAKE) --no-print-directory $$target; done
	@cp page/ccsim.html $(PACKAGES)
	@cd $(PACKAGES) && sha256sum ccsim.html *.deb *.tar.gz conda/*/*.conda > SHA256SUMS && cat SHA256SUMS
	@echo "$$($(BUILD)/ccsim --version) passed all checks. The packages are in $(PACKAGES). Nothing was published or tagged."

$(BUILD)/ccsim-static: $(call objects,$(MAIN) scripts/packaging/no_dlopen.c) $(COMMON) $(BUILD)/objects
	$(call say,link)$(LINK) -static -s -Wl,--wrap=dlopen,--wrap=dlerror -o $@ $(filter %.o,$^) $(LIBRARIES)
